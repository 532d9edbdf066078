import json
import os
from pathlib import Path


def load():
    return json.loads(Path("known").read_text()) if Path("known").exists() else []


def save(known):
    with Path("draft").open("w") as file:
        json.dump(known, file)
        file.flush()
        os.fsync(file.fileno())
    Path("draft").rename("known")
    folder = os.open(".", os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)
