"""The warnings about a scenario, in addition to those about its maps.

``options`` collects those about ``costs``, ``new_hours`` and ``states``. The loader adds those about
``side_effects`` and ``unused_settings``.
"""
