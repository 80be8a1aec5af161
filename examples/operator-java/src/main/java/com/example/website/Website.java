package com.example.website;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** A Website runs an image in a Deployment of the same name. */
@Group("example.com")
@Version("v1")
public class Website extends CustomResource<Website.Spec, Website.Status> implements Namespaced {

  /** The desired state of a Website. */
  public record Spec(String image, int replicas) {}

  /** The observed state of a Website. */
  public record Status(int readyReplicas) {}
}
