"""Jupyter's server as the course starts it."""

from __future__ import annotations

import asyncio
import signal
import socket
from pathlib import Path
from typing import Any

from dslab.commands.manual_server import serve_manual

SOLUTIONS = "source"  # in the folder of the notebooks

# The user's settings that would change the printed address, what it shows, or whether its token is needed.
OVERRULED = (
    "token", "password", "password_required", "hashed_password", "identity_provider_class", "login_handler_class",
    "base_url", "certfile", "keyfile", "client_ca", "ssl_options", "sock", "notebook_dir", "preferred_dir",
    "file_to_run",
)  # fmt: skip


class _OwnAddress:
    """Drops the OVERRULED settings, which an earlier course may have left in Jupyter's files. All others apply."""

    def update_config(self, config: Any) -> None:
        for owner, section in config.items():
            if owner.endswith(("App", "IdentityProvider")):
                for name in OVERRULED:
                    section.pop(name, None)
            elif owner.endswith(("ContentsManager", "FileManager")):
                for name in ("root_dir", "preferred_dir"):
                    section.pop(name, None)
        super().update_config(config)  # type: ignore[misc]


class _PdfFromPng:
    """For the menu's export to PDF; the command `nbconvert` has the same setting from `widgets/nbconvert.cfg`."""

    config: Any

    def init_webapp(self) -> None:
        steps = self.config.LatexExporter.default_preprocessors
        if not isinstance(steps, list):  # a list is the user's own setting
            steps.prepend(["dslab.widgets.png.prefer_png"])
        super().init_webapp()  # type: ignore[misc]


class _TellsExtension:
    """Tells the page to save often, and whether there are sources to edit, since the list of files leaves them out."""

    root_dir: str
    web_app: Any

    def init_webapp(self) -> None:
        super().init_webapp()  # type: ignore[misc]
        page = self.web_app.settings.setdefault("page_config_data", {})
        page.update(dslabSavesOften=True, dslabHidesSources=_has_sources(self.root_dir))


class _ServesManual:
    """Adds the manual even if the package was not installed in a way that enables its server extension."""

    def init_webapp(self) -> None:
        super().init_webapp()  # type: ignore[misc]
        serve_manual(self)


def _has_sources(folder: str) -> bool:
    return any(Path(folder, SOLUTIONS).glob("[0-9][0-9]_*"))


def _contents_manager() -> type[Any]:
    """Return the class that lists, reads and saves the files."""
    from jupyter_server.services.contents.largefilemanager import AsyncLargeFileManager

    class Files(AsyncLargeFileManager):
        """The notebooks' folder. The solutions are not listed; authors open them by their path."""

        async def get(self, path: str, *arguments: Any, **options: Any) -> Any:
            model = await super().get(path, *arguments, **options)
            listed = model["content"] if model["type"] == "directory" and not path.strip("/") else None
            if listed and _has_sources(self.root_dir):
                model["content"] = [entry for entry in listed if entry["name"] != SOLUTIONS]
            return model

    return Files


def app_on(taken: socket.socket, announcement: str, shell: list[str] | None, page: Path | None) -> Any:
    """JupyterLab's application.

    Args:
        taken: the socket that it serves on; it listens already.
        announcement: said as soon as the server answers.
        shell: the command of a terminal's shell; None leaves it to Jupyter.
        page: gets the page that leads the browser here; None leaves its place to Jupyter.
    """
    from jupyter_server.serverapp import ServerApp
    from jupyterlab.labapp import LabApp
    from traitlets import default

    class Server(_OwnAddress, _PdfFromPng, _TellsExtension, _ServesManual, ServerApp):
        """By itself it lets go of the port it found and binds it again later."""

        contents_manager_class = _contents_manager()
        io_loop: Any  # Tornado's base class does not declare `asyncio_loop`

        @default("terminado_settings")
        def _shell(self) -> dict[str, Any]:
            return {"shell_command": shell} if shell else {}

        @default("browser_open_file")
        def _page(self) -> str:
            return str(page or self._default_browser_open_file())

        def _find_http_port(self) -> None:
            pass

        def _bind_http_server_tcp(self) -> bool:
            self.http_server.add_socket(taken)
            return True

        def init_signal(self) -> None:
            """Ctrl-C ends kernels and terminals in order; Jupyter sees to that only in a terminal of Unix."""
            super().init_signal()
            signal.signal(signal.SIGINT, self._interrupted)

        def _interrupted(self, *_: object) -> None:
            signal.signal(signal.SIGINT, signal.SIG_DFL)  # a second Ctrl-C does not wait
            self.web_app.settings["log_function"] = lambda _: None  # a request that is cut short now is no error
            self.io_loop.asyncio_loop.call_soon_threadsafe(self.stop)

        def start_ioloop(self) -> None:
            self.io_loop.add_callback(print, announcement, flush=True)
            super().start_ioloop()
            self.io_loop.asyncio_loop.run_until_complete(_cancel_requests())

    LabApp.serverapp_class = Server
    return LabApp


async def _cancel_requests() -> None:
    """End the requests that are under way: each may own a thread, for which Python would wait for ever at its exit."""
    loop = asyncio.get_running_loop()
    loop.set_exception_handler(lambda *_: None)  # Tornado reports each cancelled request as an error
    tasks = asyncio.all_tasks() - {asyncio.current_task()}
    for task in tasks:
        task.cancel()
    if tasks:
        await asyncio.wait(tasks, timeout=5)
