package main

import (
	"os/exec"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest/komega"

	examplev1 "example.com/website-operator/api/v1"
)

func TestWebsite(t *testing.T) {
	g := NewWithT(t)
	config := startWherry(t)
	stopped := make(chan error)
	go func() { stopped <- run(t.Context(), config) }()
	t.Cleanup(func() { g.Expect(<-stopped).To(Succeed()) })

	k8sClient, err := client.New(config, client.Options{Scheme: scheme})
	g.Expect(err).NotTo(HaveOccurred())
	k := komega.New(k8sClient)
	deployments := k.ObjectList(&appsv1.DeploymentList{}, client.InNamespace("default"))
	pods := k.ObjectList(&corev1.PodList{}, client.InNamespace("default"))
	website := &examplev1.Website{
		ObjectMeta: metav1.ObjectMeta{Name: "shop", Namespace: "default"},
		Spec:       examplev1.WebsiteSpec{Image: "nginx:1.29", Replicas: new(int32(2))},
	}
	g.Expect(k8sClient.Create(t.Context(), website)).To(Succeed())

	t.Run("the Deployment becomes ready and the status follows", func(t *testing.T) {
		g := NewWithT(t)
		beReady := HaveField("Status.ReadyReplicas", int32(2))
		g.Eventually(deployments).Should(HaveField("Items", ConsistOf(beReady)))
		g.Eventually(k.Object(website)).Should(beReady)
	})

	t.Run("the Deployment and its pods are collected with the Website", func(t *testing.T) {
		g := NewWithT(t)
		g.Eventually(pods).Should(HaveField("Items", HaveLen(2)))
		g.Expect(k8sClient.Delete(t.Context(), website)).To(Succeed())
		g.Eventually(deployments).Should(HaveField("Items", BeEmpty()), "the Deployment was not collected")
		g.Eventually(pods).Should(HaveField("Items", BeEmpty()), "the pods were not collected")
	})
}

// The checker starts clusters of its own, and kills the operator after each of its writes.
func TestCheckOperator(t *testing.T) {
	g := NewWithT(t)
	operator := filepath.Join(t.TempDir(), "website-operator")
	output, err := exec.Command("go", "build", "-o", operator, ".").CombinedOutput()
	g.Expect(err).NotTo(HaveOccurred(), "%s", output)

	check := exec.Command("wherry", "check-operator", "scenario", "-f", "manifests", "--plan=kill",
		"--exit-on-stdin-close", "--", operator)
	// The pipe closes with this process, so a killed test leaves no checker behind.
	_, err = check.StdinPipe()
	g.Expect(err).NotTo(HaveOccurred())
	output, err = check.CombinedOutput()
	t.Logf("%s", output)
	g.Expect(err).NotTo(HaveOccurred())
}
