"""Collects the warnings with which JupyterLab or the browser says that a feature will be removed."""

from playwright.sync_api import BrowserContext, ConsoleMessage


class Deprecations:
    """The warnings from all pages of the watched contexts."""

    def __init__(self) -> None:
        self._warnings: list[str] = []

    def watch(self, context: BrowserContext) -> None:
        context.on("console", self._note)

    def _note(self, message: ConsoleMessage) -> None:
        if message.type in ("warning", "error") and "deprecated" in message.text.lower():
            self._warnings.append(message.text)

    def assert_none(self) -> None:
        """Fails if a page has warned since the last call."""
        warnings = self._warnings
        self._warnings = []
        assert not warnings, f"a page uses a deprecated feature: {warnings}"
