"""Tests of journeysim. This is a package because other distributions also install a ``tests`` module."""
