import sys
from collections.abc import Callable
from pathlib import Path
from subprocess import PIPE, Popen
from typing import Any

import pytest
import yaml
from kopf.testing import KopfRunner
from kubernetes import client
from tenacity import retry, stop_after_delay, wait_fixed

KOPF_ARGUMENTS = ["run", "--standalone", "--all-namespaces", "website_operator.py"]
WEBSITES = ("example.com", "v1", "default", "websites")


@pytest.mark.usefixtures("cluster")
def test_website_becomes_ready_and_is_collected() -> None:
    custom, apps, core = client.CustomObjectsApi(), client.AppsV1Api(), client.CoreV1Api()
    website = yaml.safe_load(Path("scenario/1-create.yaml").read_text())

    def is_ready() -> None:
        found: Any = custom.get_namespaced_custom_object(*WEBSITES, "shop")
        assert found.get("status") == {"readyReplicas": 2}
        assert len(core.list_namespaced_pod("default").items) == 2

    def is_collected() -> None:
        assert not apps.list_namespaced_deployment("default").items, "the Deployment is left"
        assert not core.list_namespaced_pod("default").items, "pods are left"

    with KopfRunner(KOPF_ARGUMENTS):
        custom.create_namespaced_custom_object(*WEBSITES, website)
        eventually(is_ready)
        custom.delete_namespaced_custom_object(*WEBSITES, "shop")
        eventually(is_collected)


def test_operator_recovers_from_a_crash_after_each_write() -> None:
    check = ["wherry", "check-operator", "scenario", "-f", "manifests", "--plan=kill"]
    operator = [sys.executable, "-m", "kopf", *KOPF_ARGUMENTS]
    with Popen([*check, "--exit-on-stdin-close", "--", *operator], stdin=PIPE) as checker:
        assert checker.wait() == 0


@retry(stop=stop_after_delay(60), wait=wait_fixed(0.1), reraise=True)
def eventually(check: Callable[[], None]) -> None:
    check()
