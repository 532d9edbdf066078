"""Makes a release without the command and its checks of the build."""

from dslab.release.release import _release, _selected


def release_course(root, folder, package, solutions=None, binder=None):
    """Writes the students' copy of the course at `root` into a folder, and returns its files."""
    return _release(_selected(root, package).check(), root, folder, package, solutions, binder)
