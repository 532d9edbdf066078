"""A machine that refuses the sandbox is told the remedy that fits it."""

import json
import re

import pytest

from dslab.common.places import ROOT
from dslab.sandbox import remedies

UBUNTU = {"proc/sys/kernel/apparmor_restrict_unprivileged_userns": "1\n"}
SYSCTL = "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"


@pytest.mark.parametrize(("files", "remedy"), [
    (UBUNTU, f"run `{SYSCTL}`"),
    ({"proc/self/status": "Name:\tpython\nSeccomp:\t2\n"}, remedies.IN_DOCKER),
    ({".dockerenv": "", **UBUNTU}, f"{remedies.IN_DOCKER}, and run `{SYSCTL}` on the host"),
    ({"proc/sys/user/max_user_namespaces": "0\n"}, "run `sudo sysctl -w user.max_user_namespaces=15000`"),
    (dict.fromkeys(UBUNTU, "0\n"), "use Linux 5.13 or later with user namespaces"),
], ids=["ubuntu", "docker", "docker on ubuntu", "switched off", "unknown"])
def test_the_remedy_fits_the_machine(tmp_path, files, remedy):
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert remedies.with_remedy("mount", "refused", tmp_path) == f"refused; {remedy} (see {remedies.MANUAL})"


def test_the_dev_container_and_the_manual_agree_with_the_messages():
    container = json.loads(re.sub(r"(?m)^//.*", "", (ROOT / ".devcontainer/devcontainer.json").read_text("utf-8")))
    manual = (ROOT / remedies.MANUAL).read_text("utf-8")
    assert container["runArgs"] == remedies.DOCKER_OPTIONS.split()
    assert remedies.DOCKER_OPTIONS in manual and SYSCTL in manual
    assert re.search(r"apt-get install (.*)", manual)[1] in (ROOT / ".devcontainer/Dockerfile").read_text("utf-8")


@pytest.mark.parametrize("layer", ["landlock", "mount"])
def test_linux_is_not_blamed_for_what_python_lacks(layer, tmp_path):
    problem = "The sandbox could not be set up: module 'os' has no attribute 'setresuid'"
    remedy = remedies.with_remedy(layer, problem, tmp_path)
    assert "built without os.setresuid" in remedy
    assert "Linux" not in remedy
