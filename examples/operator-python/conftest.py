import json
from collections.abc import Iterator
from subprocess import PIPE, Popen

import pytest
from kubernetes import config


@pytest.fixture
def cluster(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Starts a cluster. It ends when its input is closed, also if pytest is killed."""
    command = ["wherry", "play", "--json", "--exit-on-stdin-close", "-f", "manifests"]
    with Popen(command, stdin=PIPE, stdout=PIPE) as play:
        line = play.stdout and play.stdout.readline()
        assert line, "the cluster did not start"
        kubeconfig = json.loads(line)["kubeconfig"]
        monkeypatch.setenv("KUBECONFIG", kubeconfig)
        # The client reads KUBECONFIG only when it is imported.
        monkeypatch.setattr(config.kube_config, "KUBE_CONFIG_DEFAULT_LOCATION", kubeconfig)
        # In a pod, such as a CI job, kopf would prefer the cluster of that pod.
        monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
        config.load_kube_config()
        yield
