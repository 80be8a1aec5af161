package main

import (
	"log"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(zap.New())
	SetDefaultEventuallyTimeout(30 * time.Second)
	SetDefaultEventuallyPollingInterval(100 * time.Millisecond)
	go exitWithParent(os.Getppid())
	m.Run()
}

// startWherry starts a cluster with all controllers and a simulated node, which ends with the test.
func startWherry(t *testing.T) *rest.Config {
	g := NewWithT(t)
	assets, err := exec.Command("wherry", "envtest").Output()
	g.Expect(err).NotTo(HaveOccurred())
	t.Setenv("KUBEBUILDER_ASSETS", strings.TrimSpace(string(assets)))
	t.Setenv("WHERRY_ENVTEST_CONTROLLERS", "all")

	environment := &envtest.Environment{
		CRDDirectoryPaths:        []string{"manifests"},
		UseExistingCluster:       new(false),
		ControlPlaneStartTimeout: time.Minute,
	}
	config, err := environment.Start()
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { g.Expect(environment.Stop()).To(Succeed()) })
	return config
}

// exitWithParent ends the tests if `go test` is killed. They would otherwise run to their end.
func exitWithParent(parent int) {
	for os.Getppid() == parent {
		time.Sleep(200 * time.Millisecond)
	}
	log.Fatal("the parent process has ended")
}
