"""Whether a system that is written in Java can run here, and the one command that brings what is missing."""

from __future__ import annotations

import importlib.util
import os
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from dslab import extras
from dslab.common.terminal import command_line
from dslab.sim import DslabError

from . import jars
from .runtime import Java, find_java

DEBIAN = Path("/usr/share/java")
GET_EXTRA = 'run `pip install ".[clusters]"` in the course folder (45 MB)'


class Product(NamedTuple):
    """A system, and how to know a copy that the machine has.

    Attributes:
        java: the oldest Java that runs it.
        main_jar: matches the name of the jar that tells its version.
        oldest: the first version of such a copy that the course can use.
        libraries: the folder of jars below NAME_HOME.
        debian: patterns for the class path of Debian's package.
    """

    title: str
    java: int
    main_jar: str
    oldest: tuple[int, ...]
    libraries: str
    debian: tuple[str, ...] = ()


PRODUCTS = {
    "zookeeper": Product("ZooKeeper", 8, r"zookeeper-(\d+(?:\.\d+)+)\.jar", (3, 6), "lib",
                         ("zookeeper-[0-9]*.jar", "slf4j-simple.jar")),
    "kafka": Product("Kafka", 17, r"kafka_2\.\d+-(\d+(?:\.\d+)+)\.jar", (4, 0), "libs"),
}


class NotInstalledError(DslabError):
    """A system can't run here; the text says what is missing and how to get it."""


class NotFetchedError(NotInstalledError):
    """Only the jars of a system are missing."""


class Installed(NamedTuple):
    """What is needed to start a system."""

    java: Java
    class_path: list[Path]
    version: str


def find(name: str) -> Installed:
    """Looks for a system of PRODUCTS, and needs no network. A variable such as DSLAB_KAFKA=none hides it.

    Raises:
        NotInstalledError: something is missing.
    """
    product, java = PRODUCTS[name], _java_for(name)
    for class_path in _class_paths(name):
        for found in filter(None, (re.fullmatch(product.main_jar, jar.name) for jar in class_path)):
            if tuple(map(int, found[1].split("."))) >= product.oldest:
                return Installed(java, class_path, found[1])
    raise NotFetchedError(f"{product.title} is not on this computer yet; {how_to_fetch(name)}")


def why_not(name: str) -> str:
    """What `find` raises; empty if the system can run."""
    try:
        find(name)
    except NotInstalledError as error:
        return str(error)
    return ""


def provide(name: str, progress: jars.Progress = jars.bar_in_terminal) -> Installed:
    """As `find`, but fetches Java and the jars if the machine has none.

    Raises:
        NotInstalledError: something is missing and could not be fetched.
    """
    provide_java(name)
    with suppress(NotFetchedError):
        return find(name)
    title = PRODUCTS[name].title
    if not all(map(importlib.util.find_spec, ("requests", "tqdm"))):
        raise NotInstalledError(f"{title} is not on this computer, nor are the packages that fetch it; {GET_EXTRA}")
    try:
        jars.fetch(title, jars.pinned(name), progress)
    except jars.FetchError as error:
        raise NotFetchedError(f"{error}. To fetch it, run {_command(name)}") from None
    return find(name)


def provide_java(name: str) -> Java:
    """Finds a Java for a system of PRODUCTS, and installs the extra if the machine has none that fits.

    Raises:
        NotInstalledError: there is none, or the system can't run here anyway.
    """
    return _java_for(name, install=True)


def how_to_fetch(name: str) -> str:
    """Says how to get "java" or a system of PRODUCTS. Names `fetch` only where that can help."""
    variable = f"DSLAB_{name.upper()}"
    if os.name != "posix":
        return "on Windows, run the course in WSL"
    if os.environ.get(variable) == "none" or (name == "java" and os.environ.get(variable)):
        return f"unset the {variable} variable"
    if name == "java":
        return f"run `{command_line('fetch java')}`, or let labs 6 and 7 install it on first use"
    if os.environ.get("DSLAB_JAVA"):
        return f"point DSLAB_JAVA to Java {PRODUCTS[name].java} or newer, and run {_command(name)}"
    return f"run {_command(name)}"


def _command(name: str) -> str:
    return f"`{command_line('fetch')} {name}` ({sum(jar.size for jar in jars.pinned(name)) / 1e6:.0f} MB)"


def _java_for(name: str, install: bool = False) -> Java:
    product, variable = PRODUCTS[name], f"DSLAB_{name.upper()}"
    if os.environ.get(variable) == "none":
        raise NotInstalledError(f"{product.title} is switched off; unset the {variable} variable to use it")
    if os.name != "posix":
        raise NotInstalledError(f"{product.title} needs Linux or macOS here; on Windows, run the course in WSL")
    if java := find_java(product.java):
        return java
    needs = f"{product.title} needs Java {product.java} or newer"
    if os.environ.get("DSLAB_JAVA"):
        raise NotInstalledError(f"{needs}; point DSLAB_JAVA to a suitable version, or unset it")
    if install and (reason := extras.provide("java")):
        raise NotInstalledError(f"{needs}. {reason}")
    if java := find_java(product.java):
        return java
    if extras.is_installed("java"):
        raise NotInstalledError(f"{needs}; install it on your system, because the Java supplied with the course does "
                                "not start")
    raise NotInstalledError(f"{needs}; {extras.how_to_install('java')}")


def _class_paths(name: str) -> Iterator[list[Path]]:
    product = PRODUCTS[name]
    if home := os.environ.get(f"{name.upper()}_HOME"):
        yield sorted(Path(home, product.libraries).absolute().glob("*.jar"))
    yield [path for pattern in product.debian for path in sorted(DEBIAN.glob(pattern))]
    if all(jar.is_here for jar in jars.pinned(name)):
        yield [jar.path for jar in jars.pinned(name)]
