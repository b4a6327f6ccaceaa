"""The HTML report, and the display of results in a notebook.

``page`` joins ``first_page`` (with ``result_picture`` and ``npv_breakdown``), ``journey_picture``, ``chain``
(with ``chain_money``, ``chain_parts`` and ``page_charts``) and the appendix in ``page_sections``.
``variant_report`` is the report on a comparison of variants.
"""
