"""What a class answered first to the predictions and problems of a notebook. No student's code runs here."""
