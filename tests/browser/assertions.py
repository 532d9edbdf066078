"""Playwright's `expect` for pages as large as JupyterLab's.

At each look for an element that is still missing, Playwright describes the whole page for its error message. That
takes the processor from the kernel that the test waits for. So these assertions wait for their element first.
"""

from playwright import sync_api

_NEED_AN_ELEMENT = {"to_contain_text", "to_have_text", "to_have_attribute", "to_have_class", "to_be_in_viewport"}


def _wait_for(locator, state, timeout):
    try:
        locator.wait_for(state=state, timeout=timeout)
    except sync_api.TimeoutError as error:
        raise AssertionError(error.message) from None


class _Assertions:
    def __init__(self, locator, message):
        self._locator, self._assertions = locator, sync_api.expect(locator, message)

    def to_be_visible(self, timeout=None):
        _wait_for(self._locator, "visible", timeout)

    def __getattr__(self, name):
        assertion = getattr(self._assertions, name)

        def wait_and_assert(*expected, **options):
            if [] not in expected:
                _wait_for(self._locator.first, "attached", options.get("timeout"))
            assertion(*expected, **options)

        return wait_and_assert if name in _NEED_AN_ELEMENT else assertion


def expect(locator, message=None):
    """Return the assertions about a locator."""
    return _Assertions(locator, message)
