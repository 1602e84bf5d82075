// FraudLab
