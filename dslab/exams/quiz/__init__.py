"""A supervised quiz on the code that each student handed in for the whole builds."""
