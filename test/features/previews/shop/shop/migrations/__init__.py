"""The scenario adds a migration on each branch."""
