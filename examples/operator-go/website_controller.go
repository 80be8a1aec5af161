package main

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	examplev1 "example.com/website-operator/api/v1"
)

// +kubebuilder:rbac:groups=example.com,resources=websites,verbs=list;watch
// +kubebuilder:rbac:groups=example.com,resources=websites/status,verbs=patch
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=list;watch;create;patch

// WebsiteReconciler keeps a Deployment for each Website.
type WebsiteReconciler struct {
	client.Client
}

// SetupWithManager makes the manager reconcile a Website when it or its Deployment changes.
func (r *WebsiteReconciler) SetupWithManager(manager ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(manager).
		For(&examplev1.Website{}).
		Owns(&appsv1.Deployment{}).
		Complete(r)
}

// Reconcile applies the Deployment of a Website, and reports its ready pods.
func (r *WebsiteReconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	var website examplev1.Website
	if err := r.Get(ctx, request.NamespacedName, &website); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	// The garbage collector deletes the Deployment, which must not be created again.
	if !website.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, nil
	}

	deployment := deploymentOf(&website)
	deployment.WithOwnerReferences(referenceTo(&website))
	if err := r.Apply(ctx, deployment, client.FieldOwner("website-operator"), client.ForceOwnership); err != nil {
		return ctrl.Result{}, fmt.Errorf("applying the Deployment: %w", err)
	}

	// Apply has stored the response in the Deployment.
	ready := ptr.Deref(deployment.Status.ReadyReplicas, 0)
	if website.Status.ReadyReplicas == ready {
		return ctrl.Result{}, nil
	}
	patch := client.MergeFrom(website.DeepCopy())
	website.Status.ReadyReplicas = ready
	return ctrl.Result{}, client.IgnoreNotFound(r.Status().Patch(ctx, &website, patch))
}

func deploymentOf(website *examplev1.Website) *appsv1ac.DeploymentApplyConfiguration {
	labels := map[string]string{"example.com/website": website.Name}
	container := corev1ac.Container().WithName("web").WithImage(website.Spec.Image)
	template := corev1ac.PodTemplateSpec().WithLabels(labels).WithSpec(corev1ac.PodSpec().WithContainers(container))
	spec := appsv1ac.DeploymentSpec().
		WithReplicas(*website.Spec.Replicas).
		WithSelector(metav1ac.LabelSelector().WithMatchLabels(labels)).
		WithTemplate(template)
	return appsv1ac.Deployment(website.Name, website.Namespace).WithSpec(spec)
}

func referenceTo(website *examplev1.Website) *metav1ac.OwnerReferenceApplyConfiguration {
	return metav1ac.OwnerReference().
		WithAPIVersion(examplev1.GroupVersion.String()).
		WithKind("Website").
		WithName(website.Name).
		WithUID(website.UID).
		WithController(true)
}
