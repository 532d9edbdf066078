"""Which files students get. A release, a site, a wheel and a source archive all ask `decision.select`.

It guards against slips, not against somebody who hides a file on purpose. It needs only the standard library, because
a wheel is built before anything is installed.
"""
