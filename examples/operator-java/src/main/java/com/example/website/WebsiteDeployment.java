package com.example.website;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.CRUDKubernetesDependentResource;
import java.util.Map;

/** The Deployment of a Website. The SDK adds the owner reference, applies it and watches it. */
public class WebsiteDeployment extends CRUDKubernetesDependentResource<Deployment, Website> {

  @Override
  protected Deployment desired(Website website, Context<Website> context) {
    var name = website.getMetadata().getName();
    var labels = Map.of("example.com/website", name);
    var container =
        new ContainerBuilder().withName("web").withImage(website.getSpec().image()).build();
    return new DeploymentBuilder()
        .withNewMetadata()
          .withName(name)
          .withNamespace(website.getMetadata().getNamespace())
        .endMetadata()
        .withNewSpec()
          .withReplicas(website.getSpec().replicas())
          .withNewSelector().withMatchLabels(labels).endSelector()
          .withNewTemplate()
            .withNewMetadata().withLabels(labels).endMetadata()
            .withNewSpec().withContainers(container).endSpec()
          .endTemplate()
        .endSpec()
        .build();
  }
}
