"""Calendar rules of a map: day keys, opening hours, public holidays and working days."""
