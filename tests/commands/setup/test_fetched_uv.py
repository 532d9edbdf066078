"""The fetched uv reaches packages as pip does: a real pip and a real uv, and indexes on this machine."""

import base64
import contextlib
import os
import shlex
import shutil
import signal
import sys
import threading
import venv
import zipfile
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

import pytest

from dslab.commands.setup import fetched_uv
from dslab.commands.setup.environment import Environment
from dslab.commands.setup.fetched_uv import UV_VERSION, UntranslatableError, translate
from dslab.common.certificates import Authority
from tests.commands.setup.test_setup import path_without_uv
from tests.places import ROOT
from tests.terminal import Terminal
from tests.test_extras import write_wheel

LOGIN = "student:secret"
FAILING_UV = 'test "$1" = --version && echo "uv 0"'

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name == "nt", reason="its uv is a script for sh")]


class OnePackage(Environment):
    """A real set-up that installs only the package `wanted`."""

    def __init__(self, root):
        self.said = []
        super().__init__(root, self.said.append)

    def packages(self, with_dslab=True):
        return {"one package": ["wanted==1"]}

    def installer(self):
        (record,) = self.venv.glob("lib/*/site-packages/wanted-1.dist-info/INSTALLER")
        return record.read_text().strip()


def write_uv(index, script):
    write_wheel(index / "uv", "uv", UV_VERSION)
    with zipfile.ZipFile(next(index.glob("uv/*.whl")), "a") as wheel:
        wheel.writestr(f"uv-{UV_VERSION}.data/scripts/uv", f"#!/bin/sh\n{script}\n")


@contextlib.contextmanager
def serving(folder, tls=None, admits=lambda request: True):
    """Serve a folder as an index, and give its host and port. Asked as a proxy, it answers from that folder too."""

    class Index(SimpleHTTPRequestHandler):
        def __init__(self, *arguments):
            super().__init__(*arguments, directory=folder)

        def send_head(self):
            self.path = urlsplit(self.path).path
            return super().send_head() if admits(self) else self.send_error(401)

        def log_message(self, *arguments):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Index) as server:
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        try:
            yield f"127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@pytest.fixture
def index(tmp_path):
    folder = tmp_path / "index"
    for name in ("uv", "wanted"):
        (folder / name).mkdir(parents=True)
    write_wheel(folder / "wanted", "wanted", 1)
    write_uv(folder, f'exec {shlex.quote(shutil.which("uv") or "false")} "$@"')
    return folder


@pytest.fixture
def course(tmp_path, index, monkeypatch):
    """A course on a machine without uv. The only source of pip is the folder `index`, until a test configures it."""
    for name in list(os.environ):
        if name.upper().startswith(("PIP_", "UV_", "SSL_")) or name.upper().endswith(("_PROXY", "_CA_BUNDLE")):
            monkeypatch.delenv(name)
    monkeypatch.setenv("PATH", path_without_uv(tmp_path / "bin"))
    monkeypatch.setenv("PIP_CONFIG_FILE", str(tmp_path / "pip.conf"))
    monkeypatch.setenv("PIP_CACHE_DIR", str(tmp_path / "cache"))
    for name in ("requirements.txt", "pyproject.toml"):
        (tmp_path / name).write_text("[project]")
    course = OnePackage(tmp_path)
    configure(course, no_index="true", find_links=f"{index}/uv\n  {index}/gone\n  {index}/wanted")
    return course


def configure(course, **settings):
    lines = [f"{name.replace('_', '-')} = {value}" for name, value in settings.items()]
    (course.root / "pip.conf").write_text("\n".join(["[global]", *lines]), "utf-8")


def assert_uv_installs(course):
    course.ensure()
    assert course.installer() == "uv", course.said


@pytest.mark.needs("uv")
def test_uv_installs_in_a_home_that_cannot_be_written(course, monkeypatch):
    home = course.root / "home"
    home.touch()  # not even root can make a folder in a file
    monkeypatch.setenv("HOME", str(home))
    for name in ("XDG_CACHE_HOME", "PIP_CACHE_DIR"):
        monkeypatch.delenv(name, raising=False)
    assert_uv_installs(course)


@pytest.mark.needs("uv")
def test_local_wheels_count_and_uvs_own_settings_do_not(course, index, monkeypatch):
    (course.root / "uv.toml").write_text('[pip]\ntarget = "elsewhere"')
    monkeypatch.chdir(course.root)
    monkeypatch.setenv("UV_REQUIRE_HASHES", "1")
    assert_uv_installs(course)
    assert course.has_module("pip") and (course.root / "cache/uv").is_dir()
    assert OnePackage(course.root).find_uv() == str(course.fetched_uv.program)


@pytest.mark.needs("uv")
def test_a_python_with_only_the_wheel_of_pip_fetches_it(course, monkeypatch):
    monkeypatch.setitem(sys.modules, "pip", None)
    assert_uv_installs(course)


@pytest.mark.needs("uv")
def test_an_index_with_a_password_counts_also_for_a_quiet_pip(course, index):
    header = f"Basic {base64.b64encode(LOGIN.encode()).decode()}"
    with serving(index, admits=lambda request: request.headers["Authorization"] == header) as host:
        configure(course, index_url=f"http://{LOGIN}@{host}", quiet=1)
        assert course.fetched_uv.variables()["UV_INDEX_URL"] == f"http://{LOGIN}@{host}"
        assert_uv_installs(course)


@pytest.mark.needs("uv")
def test_every_index_is_searched_for_the_pinned_version(course, index, monkeypatch):
    (index / "other/wanted").mkdir(parents=True)
    write_wheel(index / "other/wanted", "wanted", 2)
    with serving(index) as host:
        configure(course, index_url=f"http://{host}/other")
        monkeypatch.setenv("PIP_EXTRA_INDEX_URL", f"http://{host}/other http://{host}")
        assert_uv_installs(course)


@pytest.mark.needs("uv")
def test_pips_proxy_counts(course, index, monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")  # as `lab` sets it; pip's own proxy overrules that
    with serving(index, admits=lambda request: False) as closed, serving(index) as proxy:
        configure(course, index_url=f"http://{closed}", proxy=f"http://{proxy}")
        assert_uv_installs(course)


@pytest.mark.needs("uv")
@pytest.mark.parametrize("trust", ["cert", "trusted-host"])
def test_pips_certificates_count(course, index, trust):
    authority = Authority()
    client = authority.issue("student", use="client").save(course.root / "client.pem")
    with serving(index, authority.issue("127.0.0.1").server_context(clients=authority)) as host:
        value = authority.save(course.root / "authority.pem") if trust == "cert" else host
        configure(course, index_url=f"https://{host}", client_cert=client, **{trust: value})
        assert_uv_installs(course)


@pytest.mark.parametrize(
    ("setting", "value"), [("keyring-provider", "import"), ("cert", "."), ("find-links", "file:///a,b")]
)
def test_what_uv_cannot_follow_is_named(setting, value):
    with pytest.raises(UntranslatableError, match=setting):
        translate({f"PIP_{setting.upper().replace('-', '_')}": value})


def test_a_uv_that_does_not_start_is_removed(course, index):
    write_uv(index, "exit 1")
    course.venv.mkdir()
    assert course.fetch_uv() is None
    assert "does not start" in course.said[-1] and not course.fetched_uv.folder.exists()


def test_pip_takes_over_where_the_index_lacks_uv(course, monkeypatch):
    monkeypatch.setattr(fetched_uv, "UV_VERSION", "0.0")
    course.ensure()
    assert course.installer() == "pip"
    assert "Using pip instead of uv, because pip could not download uv" in course.said


def test_the_settings_in_an_own_environment_without_pip_count(course, monkeypatch):
    venv.create(course.venv, symlinks=True)
    (course.root / "pip.conf").rename(course.venv / "pip.conf")
    monkeypatch.setenv("PIP_NO_INDEX", "1")  # even if the file is overlooked
    course.ensure()
    assert course.installer() == "pip" and "Downloading the package installer uv" not in course.said


def test_pip_overwrites_what_a_failed_uv_has_half_copied(course, index):
    about = "wanted-1.dist-info"
    half_copy = f"mkdir {about} && printf 'Metadata-Version: 2.1\\nName: wanted\\nVersion: 1' > {about}/METADATA"
    write_uv(index, f'test "$1" = pip && cd "{course.venv}"/lib/*/site-packages && {half_copy}\n{FAILING_UV}')
    course.ensure()
    assert course.installer() == "pip" and course.has_module("wanted")


@pytest.mark.needs("uv")
def test_a_set_up_that_is_killed_while_it_fetches_uv_recovers(course, index):
    asked, killed = threading.Event(), threading.Event()

    def hold_the_wheel(request):
        if request.path.endswith(".whl"):
            asked.set()
            killed.wait(60)
        return True

    ensure = "from dslab.commands.setup.environment import *; Environment(Path(sys.argv[1])).ensure()"
    with serving(index, admits=hold_the_wheel) as host:
        configure(course, index_url=f"http://{host}")
        with Terminal(ROOT).running(sys.executable, "-c", ensure, course.root) as first, first.stdout:
            assert asked.wait(60)
            os.killpg(first.pid, signal.SIGKILL)
        killed.set()
        (course.fetched_uv.folder / f"draft/uv-{UV_VERSION}-py3-none-any.whl").write_bytes(b"PK")
        assert_uv_installs(course)
    assert any("did not finish" in line for line in course.said)
