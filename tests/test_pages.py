"""The workflow for GitHub Pages runs only when it may, and uploads nothing but the public site."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from dslab.release.files import is_for_students
from tests.places import ROOT

WORKFLOW = ".github/workflows/pages.yml"
SCRIPT = ".ci/pages"
REPOSITORY = "owner/course"
needs_linux = pytest.mark.skipif(sys.platform != "linux", reason=".ci/pages is for Linux")

# Like the real gh, it prints the body of an error in place of the answer.
FAKE_GH = """
case "$*" in
    "api repos/owner/course --jq .visibility") answer=$VISIBILITY ;;
    "api repos/owner/course/pages --jq .build_type") answer=$BUILD_TYPE ;;
esac
if [ "$answer" = error ]; then echo '{"message": "Not Found"}'; exit 1; fi
echo "$answer"
"""
FAKE_INSTALLER = """
install_debian_packages() { [ "$FAILING" != install ]; }
python3() {
    [ "$FAILING" != "$3" ] || return 1
    [ "$3" = publish ] || return 0
    mkdir "$4" "${!#}"
    echo "$DSLAB_STAND_INS" >"$4/index.html"
    echo notes >"${!#}/deck.html"
    printf '%s\\n' "${@:5}"
}
"""


def write_program(path, body):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{body}\n")
    path.chmod(0o755)


@pytest.fixture
def pages(tmp_path):
    """Run the script from `tmp_path`, in a course whose programs are all imitations."""
    course = tmp_path / "course"
    write_program(course / "bin/gh", FAKE_GH)
    write_program(course / ".venv/bin/python", '[ "$FAILING" != check ]')
    write_program(course / ".ci/install.sh", FAKE_INSTALLER)
    shutil.copy(ROOT / SCRIPT, course / SCRIPT)
    defaults = {
        "PATH": f"{course / 'bin'}:{os.defpath}",
        "GITHUB_REPOSITORY": REPOSITORY,
        "BUILD_TYPE": "workflow",
        "FAILING": "nothing",
    }

    def run(*arguments, **variables):
        command = ["bash", f"course/{SCRIPT}", *arguments]
        return subprocess.run(command, cwd=tmp_path, env=defaults | variables, capture_output=True, text=True)

    return run


@pytest.fixture
def workflow():
    return yaml.safe_load((ROOT / WORKFLOW).read_bytes())


@needs_linux
def test_a_private_repository_needs_no_setting(pages):
    assert pages("guard", VISIBILITY="private").returncode == 0


@needs_linux
@pytest.mark.parametrize("visibility", ["public", "internal", "", "null", "error"])
def test_any_other_repository_needs_a_setting_that_names_it(pages, visibility):
    for setting in ("", "true", "false", "upstream/course"):
        refused = pages("guard", VISIBILITY=visibility, DSLAB_PUBLIC_SOLUTIONS=setting)
        assert refused.returncode == 1
        assert f"DSLAB_PUBLIC_SOLUTIONS to {REPOSITORY}" in refused.stderr
    assert pages("guard", VISIBILITY=visibility, DSLAB_PUBLIC_SOLUTIONS=REPOSITORY).returncode == 0


@needs_linux
@pytest.mark.parametrize("build_type", ["legacy", "error"])
def test_pages_must_be_set_up_for_a_workflow(pages, build_type):
    refused = pages("guard", VISIBILITY="private", BUILD_TYPE=build_type)
    assert refused.returncode == 1
    assert "Settings > Pages" in refused.stderr


@needs_linux
def test_the_site_is_built_without_stand_ins_and_the_presenters_folder_is_deleted(pages, tmp_path):
    done = pages("build", "my site", "--course", "Systems II")
    assert done.returncode == 0, done.stderr
    *options, presenter = done.stdout.splitlines()
    assert options == ["--course", "Systems II", "--presenter"]
    assert not Path(presenter).exists()
    assert {path.name: path.read_text() for path in (tmp_path / "my site").iterdir()} == {"index.html": "none\n"}


@needs_linux
@pytest.mark.parametrize("failing", ["install", "fetch", "check", "publish"])
def test_a_failed_step_leaves_no_site(pages, tmp_path, failing):
    assert pages("build", "site", FAILING=failing).returncode == 1
    assert not (tmp_path / "site").exists()


@needs_linux
def test_a_folder_with_other_files_is_refused(pages):
    refused = pages("build", "course")
    assert refused.returncode == 1
    assert "is not empty" in refused.stderr


@needs_linux
@pytest.mark.parametrize("arguments", [[], ["build"], ["build", "--no-lab"], ["deploy"]])
def test_wrong_arguments_are_refused(pages, arguments):
    assert pages(*arguments).returncode == 2


def test_every_job_waits_for_the_guard_and_the_guard_for_the_owner(workflow):
    assert workflow[True].keys() == {"workflow_dispatch", "push"}  # YAML reads the key `on` so
    jobs = workflow["jobs"]
    assert {name: job.get("needs") for name, job in jobs.items()} == {
        "guard": None,
        "build": "guard",
        "deploy": "build",
    }
    assert {name: job["if"] for name, job in jobs.items() if "if" in job} == {
        "guard": "github.event_name == 'workflow_dispatch' || vars.DSLAB_PUBLISH_ON_PUSH == github.repository"
    }
    assert jobs["guard"]["steps"][-1]["run"] == f"bash {SCRIPT} guard"


def test_only_the_deployment_may_write(workflow):
    assert workflow["permissions"] == {}
    assert [name for name, job in workflow["jobs"].items() if "write" in job["permissions"].values()] == ["deploy"]


def test_the_uploaded_folder_is_the_one_that_the_script_builds(workflow):
    _, build, upload = workflow["jobs"]["build"]["steps"]
    assert '--volume "$RUNNER_TEMP/public":/public ' in build["run"]
    assert f"{SCRIPT} build /public/site" in build["run"]
    assert upload["with"]["path"] == "${{ runner.temp }}/public/site"


@pytest.mark.parametrize("name", [WORKFLOW, SCRIPT])
def test_students_do_not_get_the_workflow(name):
    assert not is_for_students(name, package=True)
