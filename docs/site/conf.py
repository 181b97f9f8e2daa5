"""Sphinx configuration of the documentation site. `make docs` builds it."""

from __future__ import annotations

import sys
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parent), str(Path(__file__).parents[2])]

project = "quorate.kubernetes"
author = "quorate.kubernetes contributors"
project_copyright = author
html_title = project

extensions = ["myst_parser", "sphinx_antsibull_ext", "navigation", "search_index"]
root_doc = "docs/README"
exclude_patterns = ["docs/site"]
templates_path = ["_templates"]
# Generated pages of modules refer to Ansible's own documentation, which is on the Internet. `make lint` checks the rest of their references.
suppress_warnings = ["ref.ref", "ref.envvar", "misc.highlighting_failure"]

# Anchors of headings are made as GitHub makes them, so that links work in both places.
myst_heading_anchors = 4

html_theme = "furo"
html_static_path = ["_static"]
html_css_files = ["site.css"]
html_show_sphinx = False
html_copy_source = False
html_theme_options = {"top_of_page_buttons": []}
pygments_style = "friendly"
pygments_dark_style = "github-dark"
# Names of variables are long: "--" and quotes in them must stay as they are.
smartquotes = False
