"""The packaged index of keys agrees with the models that declare them."""

from tools.key_index import build_index

from journeysim.utils.key_index import KEY_INDEX


def test_index_is_up_to_date():
    assert build_index() == KEY_INDEX, "run: make schemas"
