// Boosting
