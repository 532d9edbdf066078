"""The helper process of `run_grpc`: compiles the definition, and lets a real client call a real server over TCP."""

from __future__ import annotations

import importlib
import io
import json
import logging
import os
import pickle
import shutil
import sys
import traceback
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import chdir, redirect_stdout
from pathlib import Path
from typing import Any

from dslab.common.child_processes import end_with_input

from .running import JOB, OUTCOME, PROTO


def compiled(folder: str) -> tuple[Any, Any]:
    """The service's descriptor, and the generated module with its stub. Exits if the compiler has complained."""
    from grpc_tools import protoc

    with chdir(folder):
        if protoc.main(["protoc", "-I.", "--python_out=.", "--grpc_python_out=.", PROTO]):
            sys.exit(1)
    sys.dont_write_bytecode = True
    sys.path.insert(0, folder)
    services = importlib.import_module("shop_pb2").DESCRIPTOR.services_by_name.values()
    if len(services) != 1:
        sys.exit(f"The interface definition must contain exactly one service, but it has {len(services)}.")
    return services[0], importlib.import_module("shop_pb2_grpc")


def run(service: Any, generated: Any, server_class: type, client: Callable[[Any], object]) -> str:
    """Starts a server, and lets the client call it. Returns what went wrong, if anything."""
    import grpc

    name = service.name
    with ThreadPoolExecutor(max_workers=1) as worker:
        server = grpc.server(worker, options=[("grpc.so_reuseport", 0)])
        try:
            servicer = type(name, (server_class, getattr(generated, f"{name}Servicer")), {})()
            getattr(generated, f"add_{name}Servicer_to_server")(servicer, server)
            port = server.add_insecure_port("127.0.0.1:0")
            server.start()
            with grpc.insecure_channel(f"ipv4:127.0.0.1:{port}", [("grpc.enable_http_proxy", 0)]) as channel:
                grpc.channel_ready_future(channel).result()     # so that no deadline includes the time to connect
                client(getattr(generated, f"{name}Stub")(channel))
        except grpc.RpcError as error:
            return f"a call{place_of(error)} failed with {error.code().name}: {error.details()}"
        except Exception as error:
            return f"your code{place_of(error)} raises {type(error).__name__}: {error}"
        finally:
            server.stop(0).wait()
    return ""


def place_of(error: Exception) -> str:
    """The line at which the function that `run` has called was stopped, if any."""
    frames = traceback.extract_tb(error.__traceback__)[1:]
    return f" on line {frames[0].lineno} (`{frames[0].name}`)" if frames else ""


def main(folder: str) -> None:
    """Prints the outcome as one line, after whatever gRPC itself has to say."""
    end_with_input()
    logging.disable()       # an exception in the server reaches the client as UNKNOWN, with its text
    service, generated = compiled(folder)
    job = Path(folder, JOB).read_bytes()
    shutil.rmtree(folder, ignore_errors=True)       # now nothing is left, even if the notebook is killed
    with redirect_stdout(io.StringIO()) as printed:
        problem = run(service, generated, *pickle.loads(job))
    print(OUTCOME + json.dumps({"printed": printed.getvalue(), "problem": problem}), flush=True)
    os._exit(0)


if __name__ == "__main__":
    main(sys.argv[1])
