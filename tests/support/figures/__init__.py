"""The laws that the answer to every question obeys, and the scenarios on which they are tried."""
