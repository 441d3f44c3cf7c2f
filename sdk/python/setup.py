"""Generates the API's classes before each build. All other settings are in pyproject.toml."""

import runpy

from setuptools import setup

runpy.run_path("generate.py")
setup()
