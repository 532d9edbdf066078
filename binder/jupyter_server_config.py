"""Makes Jupyter's server compress what it sends. postBuild installs this file, and a hub can use it too."""

from traitlets.config import Config
from traitlets.config.loader import LazyConfigValue


class ExtraSettings(LazyConfigValue):
    """Entries that are added to a dictionary from another configuration file, instead of replacing it."""

    def __contains__(self, name: str) -> bool:
        # JupyterHub searches tornado_settings with `in`. Without this method, no user's server would start.
        return name in self.to_dict().get("update", {})


c = get_config()  # noqa: F821  # Jupyter provides it

c.ServerApp.websocket_compression_options = {}  # the kernel's messages, and so the labs' runs
compression = ExtraSettings()
compression.update({"compress_response": True})  # scripts and notebooks
c.merge(Config({"ServerApp": {"tornado_settings": compression}}))
