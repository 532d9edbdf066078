"""Makes Jupyter's server compress what it sends. postBuild installs this file, and a hub can use it too."""

c = get_config()  # noqa: F821  # Jupyter provides it

c.ServerApp.websocket_compression_options = {}  # the kernel's messages, and so the labs' runs
c.ServerApp.tornado_settings.update({"compress_response": True})  # scripts and notebooks; the host's settings stay
