"""Runs one Job for each Backup. After an error the program exits, and Kubernetes starts it again."""

import sys

from kubernetes import client, config, watch

config.load_kube_config()
jobs = client.BatchV1Api()
custom = client.CustomObjectsApi()


def create_job(backup):
    job = job_of(backup, generateName=backup["metadata"]["name"] + "-")
    return jobs.create_namespaced_job(backup["metadata"]["namespace"], job).metadata.name


def create_job_once(backup):
    name = backup["metadata"]["name"] + "-" + backup["metadata"]["uid"][:8]
    try:
        jobs.create_namespaced_job(backup["metadata"]["namespace"], job_of(backup, name=name))
    except client.ApiException as error:
        if error.status != 409:
            raise
    return name


def job_of(backup, **metadata):
    owner = {
        "apiVersion": "example.com/v1",
        "kind": "Backup",
        "name": backup["metadata"]["name"],
        "uid": backup["metadata"]["uid"],
    }
    container = {"name": "dump", "image": "postgres", "args": ["pg_dump", backup["spec"]["database"]]}
    return {
        "metadata": {**metadata, "ownerReferences": [owner]},
        "spec": {"template": {"spec": {"restartPolicy": "Never", "containers": [container]}}},
    }


create = create_job_once if "--fixed" in sys.argv else create_job
for event in watch.Watch().stream(custom.list_cluster_custom_object, "example.com", "v1", "backups"):
    backup = event["object"]
    if event["type"] == "DELETED" or "status" in backup:
        continue
    namespace, name = backup["metadata"]["namespace"], backup["metadata"]["name"]
    patch = {"status": {"job": create(backup)}}
    custom.patch_namespaced_custom_object_status("example.com", "v1", namespace, "backups", name, patch)
