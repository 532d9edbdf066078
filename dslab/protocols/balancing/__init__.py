"""Load balancers in front of servers with queues: policies, old reports, caches and health checks."""

from ..folders import forward_assignments
from . import caches, cases, health, policies, questions, record, runs, scenes, steps, theory, variants, website
from .protocol import *

forward_assignments(__name__)
