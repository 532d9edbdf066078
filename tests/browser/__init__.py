"""A package, so that its tests share one browser, which ends before any other test begins.

When you write a browser test, follow these rules:

- To open a lab's views or its Menu, use the helpers in tabs.py. To open a server's menu, use those in acts.py.
- Before you measure positions in a lab's picture, wait until no element matches `.ds-stage.is-sliding`, which shows
  that the picture is still moving.
- If the test uses JupyterLab, import `expect` from assertions.py, because Playwright's own version wastes CPU time on
  large pages.
- Do not rely on the usual frame rate, because fewer_frames.js lowers it to save CPU time.
"""
