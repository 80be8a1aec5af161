package com.example.website;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.Operator;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class WebsiteReconcilerTest {

  private static Process wherry;
  private static KubernetesClient client;
  private static Operator operator;

  @BeforeAll
  static void start() throws IOException {
    // The cluster ends when its standard input closes, and so also when this JVM is killed.
    wherry =
        new ProcessBuilder("wherry", "play", "--json", "--exit-on-stdin-close", "-f", "manifests")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    var line = wherry.inputReader().readLine();
    assertNotNull(line, "the cluster did not start");
    var kubeconfig = new File(new ObjectMapper().readTree(line).get("kubeconfig").asText());
    client = new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(kubeconfig)).build();

    operator = new Operator(overrides -> overrides.withKubernetesClient(client));
    operator.register(new WebsiteReconciler());
    operator.start();
    Awaitility.setDefaultTimeout(Duration.ofSeconds(30));
  }

  @AfterAll
  static void stop() throws IOException, InterruptedException {
    if (operator != null) {
      operator.stop();
    }
    if (wherry != null) {
      wherry.getOutputStream().close();
      wherry.waitFor();
    }
  }

  @Test
  void statusFollowsTheDeployment() {
    applyAndAwaitStatus("shop", 2);
    assertEquals(2, deployment("shop").getStatus().getReadyReplicas());

    applyAndAwaitStatus("shop", 3);
    assertEquals(3, deployment("shop").getStatus().getReadyReplicas());
  }

  @Test
  void deletionCollectsTheDeploymentAndItsPods() {
    var website = applyAndAwaitStatus("blog", 2);
    var pods = client.pods().inNamespace("default").withLabel("example.com/website", "blog");
    assertEquals(2, pods.list().getItems().size());

    client.resource(website).delete();

    await().untilAsserted(() -> assertNull(deployment("blog"), "the Deployment still exists"));
    await().untilAsserted(() -> assertEquals(0, pods.list().getItems().size()));
  }

  private static Website applyAndAwaitStatus(String name, int replicas) {
    var website = new Website();
    website.getMetadata().setName(name);
    website.getMetadata().setNamespace("default");
    website.setSpec(new Website.Spec("nginx:1.29", replicas));
    client.resource(website).serverSideApply();

    var ready = new Website.Status(replicas);
    await().untilAsserted(() -> assertEquals(ready, client.resource(website).get().getStatus()));
    return website;
  }

  private static Deployment deployment(String name) {
    return client.apps().deployments().inNamespace("default").withName(name).get();
  }
}
