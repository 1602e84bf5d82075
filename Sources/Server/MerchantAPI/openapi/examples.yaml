# Responses to the example calls, recorded by test_references.py.
components:
  examples:
    Customer:
      value:
        id: cus_5n6F0sF3YAl1FkQY3
        object: customer
        address: null
        balance: 0
        created: 1798778280
        currency: null
        default_source: null
        delinquent: false
        description: null
        discount: null
        email: ada@example.com
        invoice_prefix: AL1FKQY3
        invoice_settings:
          custom_fields: null
          default_payment_method: null
          footer: null
          rendering_options: null
        livemode: false
        metadata: {}
        name: Ada
        phone: null
        preferred_locales: []
        shipping: null
        tax_exempt: none
        test_clock: null
    PaymentMethod:
      value:
        id: pm_5n6Qs6Eg6pbpVSaOg
        object: payment_method
        allow_redisplay: unspecified
        billing_details:
          address:
            city: null
            country: null
            line1: null
            line2: null
            postal_code: null
            state: null
          email: null
          name: null
          phone: null
          tax_id: null
        card:
          brand: visa
          checks:
            address_line1_check: null
            address_postal_code_check: null
            cvc_check: unchecked
          country: US
          display_brand: visa
          exp_month: 12
          exp_year: 2040
          fingerprint: x4oY8kQjWY8Xgsc8
          funding: credit
          generated_from: null
          last4: '4242'
          networks:
            available:
            - visa
            preferred: null
          regulated_status: null
          three_d_secure_usage: null
          wallet: null
        created: 1798778280
        customer: null
        customer_account: null
        livemode: false
        metadata: {}
        radar_options: {}
        type: card
    PaymentIntent:
      value:
        id: pi_5n6Qs6EcX4fRZVzHU
        object: payment_intent
        amount: 2000
        amount_capturable: 0
        amount_details:
          tip: {}
        amount_received: 2000
        application: null
        application_fee_amount: null
        automatic_payment_methods: null
        canceled_at: null
        cancellation_reason: null
        capture_method: automatic
        client_secret: pi_5n6Qs6EcX4fRZVzHU_secret_xz7Bo0ZDuJqQI7XkZUkAqEeuY
        confirmation_method: automatic
        created: 1798778280
        currency: usd
        customer: null
        customer_account: null
        description: null
        excluded_payment_method_types: null
        last_payment_error: null
        latest_charge: ch_5n6Qs6EcX4fRZVzHU0
        livemode: false
        metadata: {}
        next_action: null
        on_behalf_of: null
        payment_method: pm_5n6Qs6EzOM4lmMzJW
        payment_method_configuration_details: null
        payment_method_options:
          card:
            installments: null
            mandate_options: null
            network: null
            request_three_d_secure: automatic
        payment_method_types:
        - card
        presentment_details: null
        processing: null
        receipt_email: null
        review: null
        setup_future_usage: null
        shipping: null
        source: null
        statement_descriptor: null
        statement_descriptor_suffix: null
        status: succeeded
        transfer_data: null
        transfer_group: null
    Refund:
      value:
        id: re_5n6Qs6EcX4fRZVzHU0
        object: refund
        amount: 500
        balance_transaction: txn_5n6Qs6EcX4fRZVzHU1
        charge: ch_5n6Qs6EcX4fRZVzHU0
        created: 1798778280
        currency: usd
        customer: null
        destination_details:
          card:
            reference: '000000000001'
            reference_status: available
            reference_type: retrieval_reference_number
            type: refund
          type: card
        metadata: {}
        payment_intent: pi_5n6Qs6EcX4fRZVzHU
        payment_method: pm_5n6Qs6EzOM4lmMzJW
        reason: null
        receipt_number: null
        source_transfer_reversal: null
        status: succeeded
        transfer_reversal: null
    SetupIntent:
      value:
        id: seti_5n6Lxa5H8TR5kMB1A
        object: setup_intent
        application: null
        automatic_payment_methods: null
        cancellation_reason: null
        client_secret: seti_5n6Lxa5H8TR5kMB1A_secret_I65LRUih8UxK5g4zaymBqCSki
        created: 1798778280
        customer: cus_5n6F0sF3YAl1FkQY3
        customer_account: null
        description: null
        excluded_payment_method_types: null
        flow_directions: null
        last_setup_error: null
        latest_attempt: null
        livemode: false
        mandate: null
        metadata: {}
        next_action: null
        on_behalf_of: null
        payment_method: pm_5n6Qs6EbGfRLr2F6t
        payment_method_configuration_details: null
        payment_method_options:
          card:
            mandate_options: null
            network: null
            request_three_d_secure: automatic
        payment_method_types:
        - card
        single_use_mandate: null
        status: succeeded
        usage: off_session
    Session:
      value:
        id: cs_test_5n6LsZXUpeQl379ho
        object: checkout.session
        amount_subtotal: 2000
        amount_total: 2000
        cancel_url: null
        client_reference_id: null
        collected_information: null
        created: 1798778280
        currency: usd
        customer: null
        customer_creation: if_required
        customer_details: null
        customer_email: null
        expires_at: 1798864680
        livemode: false
        locale: null
        metadata: {}
        mode: payment
        payment_intent: null
        payment_link: null
        setup_intent: null
        allow_promotion_codes: null
        discounts: null
        invoice: null
        payment_method_collection: null
        subscription: null
        payment_method_types:
        - card
        payment_status: unpaid
        billing_address_collection: null
        custom_fields: []
        phone_number_collection:
          enabled: false
        shipping_address_collection: null
        status: open
        submit_type: null
        success_url: https://shop.example/thanks
        total_details:
          amount_discount: 0
          amount_shipping: 0
          amount_tax: 0
        ui_mode: hosted_page
        url: https://pay.example/pay/acct_5n61LeFCVClmr1TnJ/cs_test_5n6LsZXUpeQl379ho
        automatic_tax:
          enabled: false
        tax_id_collection:
          enabled: false
          required: never
        shipping_options: []
        custom_text:
          after_submit: null
          shipping_address: null
          submit: null
          terms_of_service_acceptance: null
        consent_collection: null
        invoice_creation: null
        payment_method_options: null
        adaptive_pricing: null
        after_expiration: null
        client_secret: null
        consent: null
        currency_conversion: null
        customer_account: null
        origin_context: null
        payment_method_configuration_details: null
        permissions: null
        recovered_from: null
        saved_payment_method_options: null
        shipping_cost: null
        wallet_options: null
