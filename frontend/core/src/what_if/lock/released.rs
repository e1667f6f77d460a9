//! Recognizes the lock scripts that earlier releases generated, so that their links keep their sliders.
//!
//! A link holds a script, not its settings. Apart from their numbers, the released scripts have few
//! shapes, so a hash of each shape is enough to tell them from scripts that a user has edited.

use lessons::script::{TimedScript, duration_text};
use protocol::hash::fnv1a_64;

use super::{Amounts, LockScenario};

/// One for each design and set of faults, with and without keys, and with and without an expiry.
/// Each has a link in `released_links.txt`.
#[rustfmt::skip]
pub(in crate::what_if) const FINGERPRINTS: &[u64] = &[
    0x06e9_e9df_200a_63ec, 0x06e9_eadf_200a_659f, 0x0916_cb30_200e_62d9, 0x0a76_cfb6_94e0_26c1,
    0x0a98_9005_b3c8_3b76, 0x0a98_9105_b3c8_3d29, 0x0d5e_e662_68a4_e607, 0x0e13_22ce_bbc4_d83e,
    0x0e13_23ce_bbc4_d9f1, 0x1029_17bf_5c62_cf73, 0x14cd_95ec_25b2_8b9c, 0x1995_da0e_8a90_1528,
    0x1e8c_822f_a67d_525d, 0x1ed9_d4de_bba5_de2d, 0x1f7a_71f0_5179_fa8c, 0x1f7a_72f0_5179_fc3f,
    0x1ff7_9f1c_6708_8c28, 0x22f7_b12d_55c1_e09d, 0x272f_240d_6471_5617, 0x2c08_184e_d16b_e4bb,
    0x3289_202c_d5cc_c47d, 0x353d_1443_ab36_6997, 0x37b1_4352_00bb_92a4, 0x37b1_4452_00bb_9457,
    0x37f9_3f5a_3149_f04a, 0x38f7_0423_34be_896b, 0x3a1a_d13c_80bc_77af, 0x3eb0_97c5_4116_6d5d,
    0x48f7_be6e_47b0_d83c, 0x4c1d_a7b1_a96d_37d8, 0x4d25_d109_a6a7_4f2c, 0x4d25_d209_a6a7_50df,
    0x4d40_2746_a9d1_8484, 0x5113_e816_b1bc_a2d1, 0x511e_1cd6_de4a_e74a, 0x552f_9baf_d405_59dc,
    0x5646_552e_202f_ded8, 0x5646_562e_202f_e08b, 0x59b6_bce6_5704_dd82, 0x5a25_d20e_3b89_5215,
    0x5d1e_2f35_638d_b426, 0x5f38_bab5_0a33_96f4, 0x68d2_6bef_bb38_239a, 0x68d2_6cef_bb38_254d,
    0x691c_9a51_97d6_3e6e, 0x6971_08cb_259c_a282, 0x6cf0_b1b0_704e_02aa, 0x6f2e_05e7_e6e3_aabd,
    0x7410_a8c1_2c9f_81cf, 0x78f7_e3b0_2f49_4e8d, 0x7bf3_6090_f29f_75fc, 0x86ca_f18a_af44_859a,
    0x86ca_f28a_af44_874d, 0x8c63_e23a_0537_45c6, 0x8c63_e33a_0537_4779, 0x8c9b_f5c0_74aa_2764,
    0x8c9b_f6c0_74aa_2917, 0x8d9b_98c2_324d_57f3, 0x8edc_4e49_7729_90b3, 0x902c_cb99_4c8b_ab88,
    0x902c_cc99_4c8b_ad3b, 0x9347_51b4_7ce4_0030, 0x9725_a5f7_2fd2_0ece, 0x9725_a6f7_2fd2_1081,
    0x993d_a0be_965b_98c4, 0x9c72_b08f_3099_15b4, 0x9c72_b18f_3099_1767, 0x9d7e_6385_2aca_8390,
    0x9e37_3fdf_0e2c_8ef2, 0x9e37_40df_0e2c_90a5, 0xa445_ab43_e96d_99ef, 0xa855_0348_ff19_91c4,
    0xa855_0448_ff19_9377, 0xa875_be24_3191_3c9f, 0xab62_ea9a_d5b1_bb50, 0xb556_4bd3_a5af_edcd,
    0xb94c_1b23_ee35_dab7, 0xc0f7_97ab_f32b_b3b9, 0xc459_c044_e7fc_f04c, 0xc459_c144_e7fc_f1ff,
    0xc6b9_e353_16f7_e09f, 0xc957_b54c_e98b_3648, 0xc957_b64c_e98b_37fb, 0xcd64_8fbb_e0fc_853e,
    0xd6cc_00a7_0b93_edb0, 0xd6cc_01a7_0b93_ef63, 0xd9d0_f191_14ef_987a, 0xdc0a_21b0_139b_8258,
    0xdcbd_82f1_d0bc_7eb3, 0xdd2a_3f38_18ab_d98e, 0xdd60_87c5_f8d8_b500, 0xdfe7_3769_47ee_0656,
    0xe3eb_c2a0_837c_8e76, 0xe3eb_c3a0_837c_9029, 0xee1c_18e0_001f_a493, 0xf181_783b_d15c_4a2e,
    0xf181_793b_d15c_4be1, 0xf358_e811_167f_0a05, 0xf623_487e_630a_129a, 0xf623_497e_630a_144d,
    0xf895_4cca_a09f_e4b6, 0xf895_4dca_a09f_e669, 0xf9b0_4263_20a3_0014, 0xf9b0_4363_20a3_01c7,
];

impl LockScenario {
    /// Whether an earlier release generated `script`, from which these settings were guessed.
    pub(in crate::what_if) fn was_released_as(self, script: &TimedScript) -> bool {
        FINGERPRINTS.contains(&self.fingerprint(script))
    }

    /// Hashes the script without these settings' numbers. Any other number stays, and changes the hash.
    pub(in crate::what_if) fn fingerprint(self, script: &TimedScript) -> u64 {
        let Amounts { opening, debit, deposit } = self.amounts;
        let numbers = [
            ("ttl=", duration_text(self.ttl_s * 1_000)),
            ("wait ", duration_text(self.pause_s * 1_000)),
            ("balance=", opening.to_string()),
            ("balance-", debit.to_string()),
            ("balance+=-", debit.to_string()),
            ("balance+", deposit.to_string()),
            ("balance+=", deposit.to_string()),
        ];
        let shape = numbers.iter().fold(script.to_string(), |text, (prefix, number)| {
            text.replace(&format!("{prefix}{number}"), &format!("{prefix}?"))
        });
        // The responses that a script asserts hold on only one side of the TTL.
        let expires = self.has_lock() && self.pause_s >= self.ttl_s;
        fnv1a_64(shape.bytes().chain([u8::from(expires)]))
    }
}
