"""Small maps, days and visits for tests of the branch and of experience scores."""
