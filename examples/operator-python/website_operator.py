"""Runs a Deployment for each Website, and reports its ready pods in the Website's status."""

from http import HTTPStatus
from typing import Any

import kopf
from kubernetes import client
from tenacity import retry, stop_after_attempt, wait_exponential

LABEL = "example.com/website"


@kopf.on.startup()
def configure(settings: kopf.OperatorSettings, **_: Any) -> None:
    # A handler that failed is retried after a second instead of a minute.
    settings.execution.default_backoff = 1
    # The operator needs no permission to watch namespaces and definitions.
    settings.scanning.disabled = True


@kopf.on.create("example.com", "v1", "websites")
@kopf.on.update("example.com", "v1", "websites")
def apply_deployment(body: kopf.Body, spec: kopf.Spec, **_: Any) -> None:
    labels = {LABEL: body.meta["name"]}
    deployment = {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": body.meta["name"], "labels": labels},
        "spec": {
            "replicas": spec["replicas"],
            "selector": {"matchLabels": labels},
            "template": {
                "metadata": {"labels": labels},
                "spec": {"containers": [{"name": "web", "image": spec["image"]}]},
            },
        },
    }
    kopf.append_owner_reference(deployment, body)
    # Server-side apply has the same result when it is repeated after a crash.
    client.AppsV1Api().patch_namespaced_deployment(
        body.meta["name"],
        body.meta["namespace"],
        deployment,
        field_manager="website-operator",
        force=True,
        _content_type="application/apply-patch+yaml",
    )


# kopf does not retry the handlers of events.
@kopf.on.event("apps", "v1", "deployments", labels={LABEL: kopf.PRESENT})
@retry(stop=stop_after_attempt(10), wait=wait_exponential(max=30), reraise=True)
def report_ready_replicas(meta: kopf.Meta, status: kopf.Status, **_: Any) -> None:
    patch = {"status": {"readyReplicas": status.get("readyReplicas", 0)}}
    try:
        client.CustomObjectsApi().patch_namespaced_custom_object_status(
            "example.com", "v1", meta["namespace"], "websites", meta.labels[LABEL], patch
        )
    except client.ApiException as error:
        # A Website is deleted before its Deployment.
        if error.status != HTTPStatus.NOT_FOUND:
            raise
