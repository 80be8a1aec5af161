package com.example.website;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.Workflow;
import io.javaoperatorsdk.operator.api.reconciler.dependent.Dependent;

/** Keeps the Deployment of each Website, and reports its ready replicas. */
@Workflow(dependents = @Dependent(type = WebsiteDeployment.class))
public class WebsiteReconciler implements Reconciler<Website> {

  @Override
  public UpdateControl<Website> reconcile(Website website, Context<Website> context) {
    int readyReplicas =
        context
            .getSecondaryResource(Deployment.class)
            .map(Deployment::getStatus)
            .map(DeploymentStatus::getReadyReplicas)
            .orElse(0);

    // Server-side apply takes only the fields that the operator owns.
    var patch = new Website();
    patch.getMetadata().setName(website.getMetadata().getName());
    patch.getMetadata().setNamespace(website.getMetadata().getNamespace());
    patch.setStatus(new Website.Status(readyReplicas));
    return UpdateControl.patchStatus(patch);
  }
}
